# `make tui`, `make lab`, `make class` and `make test` need only Python 3.14 or newer.
# To choose the Python: `make tui PYTHON=python3.14`. To leave .venv as it is, add VENV=.venv-3.14.

VENV = .venv
BIN = $(VENV)/bin

# uv is faster than pip, and is used if it is installed. CI sets CONSTRAINTS to pin every version.
UV := $(shell command -v uv 2>/dev/null)
PINNED = $(if $(CONSTRAINTS),--constraint $(CONSTRAINTS))
INSTALL = $(if $(UV),$(UV) pip install --python $(BIN)/python,$(BIN)/python -m pip install) --quiet $(PINNED)

# Tests start many processes. Without cached bytecode, each would compile the source again.
unexport PYTHONDONTWRITEBYTECODE

# More workers than cores, because many tests wait for processes. For a debugger, add -n 0 to ARGS.
# Each test's duration is recorded in build/durations/.
PYTEST = $(BIN)/python -m pytest -n 3 --dist loadfile --no-loadscope-reorder\
 --junit-xml=build/durations/$@$(VENV:.venv%=%).xml

# $(call require,PROGRAM,DEBIAN PACKAGE)
require = @command -v $(1) >/dev/null || { echo "make $@ needs $(1), which is not installed.\
 On Debian: apt-get install $(2)"; exit 1; }

.PHONY: help tui lab class book site fast test affected lint format stored picture constraints clean
.PHONY: oracle lab-test fault-test advice-test kubernetes-test fast-test wheel long
.NOTPARALLEL:

help:
	@echo "make tui      open a cluster in the terminal (ARGS='--scene NAME' is passed on)"
	@echo "make lab      open the course in JupyterLab"
	@echo "make class    give the lecture on elections (for another: ARGS=NAME)"
	@echo "make book     typeset the course as book/how-etcd-works.pdf"
	@echo "make site     build the course's website in build/site (needs npm)"
	@echo "make fast     compile the core for more speed (needs a C compiler)"
	@echo "make test     run the linters and the quick tests (for other tests: ARGS=tests/tiny)"
	@echo "make format   format the code"
	@echo "make clean    remove the environments, builds and caches"
	@echo
	@echo "CONTRIBUTING.md describes the other targets."

tui: $(VENV)/installed
	@$(BIN)/learnetcd tui $(ARGS)

lab: $(VENV)/installed-lab
	@$(BIN)/learnetcd lab $(ARGS)

# ARGS is another lecture with its options, or only options for the default one.
LECTURE = $(if $(filter-out -%,$(firstword $(ARGS))),,election)

class: $(VENV)/installed
	@$(BIN)/learnetcd class $(LECTURE) $(ARGS)

book: $(VENV)/installed-pdf
	@$(BIN)/learnetcd book --pdf book/how-etcd-works.pdf $(ARGS)

BASE_URL ?= https://example.org/etcd
SOURCE_URL ?= https://example.org/source

site: $(VENV)/installed-dev
	$(call require,npm,npm)
	rm -rf build/site
	$(BIN)/learnetcd site build/site --base-url $(BASE_URL) --source-url $(SOURCE_URL)

fast: $(VENV)/installed
	$(INSTALL) -e '.[fast]'
	$(BIN)/python packaging/compile.py

# --- checks for every change; tests/suite/tiers.py defines the tiers ---

ifdef ARGS
test: $(VENV)/installed-dev
	$(PYTEST) $(ARGS)
else
# mypy uses one core, so it runs beside the tests. Without the extras, their types are unknown, so it
# leaves out the rules that would object.
test: $(VENV)/installed-test
	$(BIN)/ruff check
	$(BIN)/ruff format --check
	$(BIN)/codespell && $(BIN)/mypy --cache-dir .mypy_cache/quick --ignore-missing-imports\
	 --allow-subclassing-any --allow-untyped-decorators --no-warn-return-any\
	 --no-warn-unused-ignores & checks=$$!;\
	 $(PYTEST) --tier quick -n 2; status=$$?; wait $$checks && exit $$status
endif

# The quick and slow tests that the changes since a commit can affect.
SINCE = HEAD

affected: $(VENV)/installed-dev
	selected=$$($(BIN)/python -m tests.suite.affected $(SINCE)) && $(PYTEST) --periodic=exclude $$selected $(ARGS)

# What `make test` cannot check without every extra, or without Node.js.
lint: $(VENV)/installed-dev
	$(call require,npm,npm)
	$(BIN)/mypy
	npm ci --no-audit --no-fund
	npm run check

# --- checks that need other programs, or much time ---

# The largest files start first, so that the two workers finish together.
lab-test: site
	$(PYTEST) -n 2 --loadscope-reorder tests/lab $(ARGS)

# In one process, because on an overloaded machine, the members stall.
fault-test: $(VENV)/installed-dev
	$(PYTEST) -n 0 tests/fault_test $(ARGS)

# Later versions of etcd give different output. These tests spend three quarters of their time waiting.
# The largest files start first, so that the workers finish together.
oracle: $(VENV)/installed-dev
	$(call require,etcd,etcd-server)
	$(call require,etcdctl,etcd-client)
	$(call require,tmux,tmux)
	$(call require,jq,jq)
	$(call require,zsh,zsh)
	$(call require,fish,fish)
	$(call require,strace,strace)
	$(call require,npm,npm)
	@etcd --version | grep -q '^etcd Version: 3\.4\.' || { echo "make oracle needs etcd 3.4, as in\
	 Debian 12, but found: $$(etcd --version | head -1)"; exit 1; }
	$(PYTEST) -n 5 --loadscope-reorder tests/oracle $(ARGS)

# The course's recipes, as printed, on etcd 3.4 and 3.5. These tests spend most of their time waiting.
LEARNETCD_ETCD_35 ?= build/etcd-3.5/usr/bin

advice-test: $(VENV)/installed-dev
	$(call require,etcd,etcd-server)
	$(call require,openssl,openssl)
	$(call require,ip,iproute2)
	test -x $(LEARNETCD_ETCD_35)/etcd || packaging/unpack_etcd_35.sh build/etcd-3.5
	LEARNETCD_ETCD_35=$(LEARNETCD_ETCD_35) $(PYTEST) -n 4 --dist load tests/advice $(ARGS)

kubernetes-test: $(VENV)/installed-dev
	@for program in kube-apiserver kube-controller-manager kubectl kubeadm; do\
	 command -v $$program >/dev/null || { echo "make $@ needs $$program: see docs/kubernetes.md"; exit 1; }; done
	$(PYTEST) -n 0 tests/real_kubernetes $(ARGS)

# The compiled modules, and a sample of their callers, whose arguments compiled code checks.
# Tests marked `plain` replace a part of the core, so they cannot run on the compiled one.
fast-test: $(VENV)/installed-dev fast
	LEARNETCD_COMPILED=1 $(PYTEST) --hypothesis-profile=brief\
	 $(addprefix tests/etcd/,api_v2 api_v3 conformance kubernetes member peer raft storage\
	 store_v2 store_v3 wire server/v3/test_handlers.py)\
	 $(addprefix tests/stepping/,simulator determinism scenarios/test_scenes.py session/build_views\
	 prompt/test_prompt.py prompt/cluster/test_repairs.py stage/test_stage.py)\
	 $(addprefix tests/,checks/test_model_checker.py checks/test_swarm.py views/figures/test_exports.py) $(ARGS)

# The wheel must contain every file of the packages, scenes and style sheets included.
wheel: $(VENV)/installed
	rm -rf build/wheel
	$(BIN)/python -m venv build/wheel/venv
	build/wheel/venv/bin/python -m pip wheel --quiet --no-deps --wheel-dir build/wheel .
	$(BIN)/python -m zipfile -l build/wheel/*.whl | awk '{print $$1}' \
		| grep -E '^learnetcd(_tui|_lessons|_book|_lectures)?/' | LC_ALL=C sort > build/wheel/packed
	git ls-files learnetcd tui/learnetcd_tui lessons/learnetcd_lessons book/learnetcd_book \
		lectures/learnetcd_lectures | sed -E 's#^(tui|lessons|book|lectures)/##' | LC_ALL=C sort > build/wheel/expected
	diff build/wheel/expected build/wheel/packed
	build/wheel/venv/bin/python -m pip install --quiet $(PINNED) build/wheel/*.whl
	cd build/wheel && venv/bin/learnetcd --version && venv/bin/python -c "import learnetcd_tui, learnetcd_lessons.authoring.lint, learnetcd_book.command, learnetcd_lectures.command"
	cd build/wheel && venv/bin/python -c "from learnetcd_book.manual import contents, pages; pages.manual_pages(contents.find_root())"

# The tests include a short, seeded run of each search. In development mode, frozen dataclasses
# reject assignments (learnetcd/util/fast_dataclass.py).
long: $(VENV)/installed-dev
	PYTHONDEVMODE=1 $(PYTEST) --tier units
	$(BIN)/learnetcd check swarm --minutes 10
	$(BIN)/learnetcd check model --broken all
	$(BIN)/learnetcd check crashes
	$(BIN)/learnetcd check cluster --minutes 10
	$(BIN)/learnetcd check mutants
	$(BIN)/python -m tests.stepping.simulator.log_tables.test_answers
	$(BIN)/python -m tests.checks.raft_lab.mutation
	$(BIN)/python -m tests.fault_test.programs
	$(BIN)/python -m tests.stepping.stage.incidents.test_wrong_repairs 50
	$(BIN)/python -m tests.stepping.stage.incidents.test_debriefs
	$(BIN)/python -m tests.stepping.stage.claims.search 1000 $$(date +%Y%m%d000)
	$(BIN)/python -m tests.oracle.timing
	$(BIN)/python -m tests.oracle.damage
	$(BIN)/python -m tests.oracle.wrong_repairs
	$(PYTEST) -n 5 --freeze $$(date +%Y%m%d) tests
	$(PYTEST) -n 5 --freeze $$(date +%Y%m%d) tests/oracle
	LEARNETCD_FUZZ_EXAMPLES=100000 $(PYTEST) tests/etcd/server/test_bad_input.py
	LEARNETCD_FUZZ_EXAMPLES=20000 $(PYTEST) tests/etcd/server/test_bad_input_layers.py
	$(BIN)/python -m tests.stepping.simulator.histories.test_v3_linearizability 20000
	LEARNETCD_EVERY_RUN=1 $(PYTEST) -n 0 tests/oracle/test_truth.py
	LEARNETCD_EVERY_RUN=1 $(MAKE) oracle ARGS='-k "theirs or test_their_"'
	LEARNETCD_TABLES=50000 $(PYTEST) tests/stepping/simulator/log_tables/test_spellings.py
	LEARNETCD_SHELL_LINES=400 $(PYTEST) tests/oracle/test_shell.py
	LEARNETCD_ADVICE_SEEDS=200 $(PYTEST) tests/checks/raft_lab/test_advice.py -k correct_design
	LEARNETCD_EVERY_RUN=1 LEARNETCD_MIXED_SEEDS=20 $(MAKE) test ARGS=tests
	LEARNETCD_EVERY_RUN=1 LEARNETCD_MIXED_SEEDS=20 $(MAKE) lab-test
	$(MAKE) fast-test ARGS='--hypothesis-profile=ci tests/stepping/session/explain'

# --- maintenance ---

format: $(VENV)/installed-test
	$(BIN)/ruff check --fix
	$(BIN)/ruff format

CHAPTERS = lessons/learnetcd_lessons/chapters

# Rewrites every stored copy of the product's words. It needs no browser, and no idle machine.
stored: $(VENV)/installed-dev
	LEARNETCD_REWRITE=1 $(PYTEST) -q -n 2 -m stored $$(grep -rl --include='*.py' mark.stored tests)
	$(BIN)/python tests/tui/readme_picture.py
	$(BIN)/python -m tests.views.widgets.example_animation
	$(BIN)/python -m tests.lessons.repeatable_outputs
	cp $(CHAPTERS)/the_architecture_of_etcd/outputs/1.svg docs/five-parts.svg
	$(BIN)/python -m learnetcd_lessons.old_files.shipped_scenes
	rm -f notebooks/*.ipynb
	$(BIN)/python -m learnetcd_lessons.jupyter.notebook notebooks
	$(BIN)/python -m learnetcd_book.manual.tables docs/*.md

# Also renews what real processes print, and the README's screenshots of a browser.
picture: $(VENV)/installed-dev
	$(BIN)/python -m learnetcd_lessons.terminal.output
	cp $(CHAPTERS)/the_tiny_edition/faults/outputs/13.svg docs/fault-test.svg
	$(MAKE) stored
	$(PYTEST) tests/lab/readme_pictures.py

constraints: $(VENV)/installed
	$(BIN)/python -m venv --clear build/constraints
	build/constraints/bin/python -m pip install --quiet -e '.[dev]'
	echo '# The versions that CI installs. Generated by `make constraints`.' > .ci/constraints.txt
	build/constraints/bin/python -m pip freeze --exclude-editable >> .ci/constraints.txt

clean:
	rm -rf .venv .venv-* build dist node_modules .mypy_cache .pytest_cache .ruff_cache .hypothesis

# The script runs every time, and returns at once if the environment works and is up to date.
ENVIRONMENTS = $(addprefix $(VENV)/,installed installed-lab installed-pdf installed-test installed-dev)
.PHONY: $(ENVIRONMENTS)
$(ENVIRONMENTS):
	@sh packaging/install.sh $(VENV) $(word 2,$(subst -, ,$(@F)))

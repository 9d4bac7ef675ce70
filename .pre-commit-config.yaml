# The quick half of `make test`, before each commit. To turn it on: .venv/bin/pre-commit install.
# The tools are those of the virtual environment, so nothing is fetched and versions agree.
repos:
  - repo: local
    hooks:
      - id: ruff-check
        name: ruff check
        language: system
        entry: .venv/bin/ruff check --force-exclude
        types_or: [python, pyi]
      - id: ruff-format
        name: ruff format
        language: system
        entry: .venv/bin/ruff format --force-exclude
        types_or: [python, pyi]
      - id: mypy
        name: mypy
        language: system
        entry: .venv/bin/mypy
        types_or: [python, pyi]
        pass_filenames: false
      - id: codespell
        name: codespell
        language: system
        entry: .venv/bin/codespell
        types: [text]

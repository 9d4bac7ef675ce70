// The search page. `SEARCH_INDEX` comes from `search_page.py`.
//
// `stems` and `Index` follow `learnetcd_lessons/search/words.py` and `index.py`, which explain them.

const WEIGHTS = SEARCH_INDEX.weights;
const WORD = new RegExp(SEARCH_INDEX.word, "g");
const NEGATION = new RegExp(SEARCH_INDEX.negation, "g");
const LOG_NOISE = SEARCH_INDEX.logNoise.map((pattern) => new RegExp(pattern, "g"));
const STOP_WORDS = new Set(SEARCH_INDEX.stopWords);
/** @type {[RegExp, string][]} */
const ENDINGS = SEARCH_INDEX.endings.map(([pattern, replacement]) => [new RegExp(pattern), replacement]);
const SHOWN_RESULTS = 6;
const EXCERPT_LENGTH = 240;
const COMMAND = /^(\$ )?(learnetcd|etcdctl|etcdutl)\b/;
const FLAG = /^(\S+ )?--?[a-z]/;
/** Such as `run_until`, `Cluster.put`, `put()` or `LiveCluster`. */
const PYTHON_NAME = /^(?=.*(\w[._]\w|\(|[a-z][A-Z]))[\w.]+(\(\))?$/;

const knownStems = new Map();

/** @param {string} word @returns {string} */
function stem(word) {
  if (!knownStems.has(word)) {
    knownStems.set(
      word,
      ENDINGS.reduce((rest, ending) => rest.replace(...ending), word),
    );
  }
  return knownStems.get(word);
}

/** @param {string} text */
function words(text) {
  const found = text.toLowerCase().replace(NEGATION, "not").match(WORD) ?? [];
  return found.filter((word) => !STOP_WORDS.has(word));
}

/** @param {string} query */
function translate(query) {
  const { terms, name, character } = SEARCH_INDEX.chinese;
  const translated = query.replace(new RegExp(name, "g"), (found) => ` ${terms[found]} `);
  return translated === query ? query : translated.replace(new RegExp(character, "g"), " ");
}

/** @param {string} query */
function queryWords(query) {
  const [shortest, longest] = SEARCH_INDEX.logLineLengths;
  const text = translate(query.slice(0, longest).toLowerCase());
  const noise = text.length >= shortest ? LOG_NOISE : [];
  const message = words(noise.reduce((rest, pattern) => rest.replace(pattern, " "), text));
  return (message.length ? message : words(text)).slice(0, SEARCH_INDEX.maxStems);
}

/** @param {string} text */
const stems = (text) => words(text).map(stem);
/** @param {string} text */
const stemLine = (text) => ` ${stems(text).join(" ")} `;
/** @param {string} text @param {string} part */
const occurrences = (text, part) => text.split(part).length - 1;
/** @param {string} line */
const wordsOf = (line) => line.split(" ").filter(Boolean);

const SYNONYM_STEMS = new Set(SEARCH_INDEX.synonyms.flatMap(([phrase]) => stems(phrase)));

/** @param {string[]} typed */
function synonymsOf(typed) {
  const line = ` ${typed.join(" ")} `;
  return SEARCH_INDEX.synonyms.filter(([phrase]) => line.includes(stemLine(phrase)));
}

/** @param {string[]} words @param {number} weight */
function weightedTerms(words, weight) {
  /** @type {(text: string, factor: number) => [string, number]} */
  const term = (text, factor) => [` ${text} `, weight * factor];
  return [
    ...words.map((word) => term(word, 1)),
    ...words.slice(1).map((word, number) => term(`${words[number]} ${word}`, WEIGHTS.pair)),
  ];
}

/** @param {string} term @param {string[]} fields @param {SearchTerms} terms */
function matchStrength(term, [title, keywords, text], terms) {
  const count = occurrences(text, term);
  let strength = count && count / (count + 0.6 + (0.6 * occurrences(text, " ")) / WEIGHTS.typical_length);
  if (keywords.includes(term)) strength += WEIGHTS.keywords;
  if (title.includes(term)) {
    const share = wordsOf(title).filter((word) => terms.has(` ${word} `)).length / wordsOf(title).length;
    strength += WEIGHTS.title * Math.sqrt(share) + (share === 1 ? WEIGHTS.whole_title : 0);
  }
  return strength;
}

/** @param {SearchEntry} entry @param {string[]} typed */
function longestQuote(entry, typed) {
  let longest = { length: 0, explanation: "" };
  for (const [message, explanation] of entry.messages) {
    const wanted = stems(message);
    const length = typed.reduce((found, word) => found + Number(word === wanted[found]), 0);
    const isLong = length >= Math.max(WEIGHTS.min_quote, longest.length + 1);
    if (isLong && length === wanted.length) longest = { length, explanation };
  }
  return longest;
}

class Index {
  /** @param {SearchEntry[]} entries */
  constructor(entries) {
    this.entries = entries;
    this.fields = entries.map((entry) => [entry.title, entry.keywords, entry.text].map(stemLine));
    this.vocabulary = new Set(this.fields.flat().flatMap(wordsOf));
  }

  /** Returns the matching entries with their scores, best first. @param {string} query */
  search(query) {
    const terms = this.terms(query);
    const typed = this.typedStems(query);
    if (!typed.length) return [];
    const results = this.entries.map((entry) => ({ entry, score: 0, covered: 0, explanation: "" }));
    let total = 0;
    for (const [term, weight] of terms) {
      const matches = this.fields.map((fields) => matchStrength(term, fields, terms));
      const count = matches.filter(Boolean).length;
      const rarity = Math.log(1 + (matches.length - count + 0.5) / (count + 0.5));
      const limited = Math.min(rarity, WEIGHTS.max_word);
      if (typed.includes(term.trim())) total += limited;
      results.forEach((result, number) => {
        if (!matches[number]) return;
        result.score += weight * rarity * matches[number];
        result.covered += weight * limited * Math.max(1, matches[number]);
      });
    }
    const required = WEIGHTS.coverage + WEIGHTS.unknown * (this.unknownWords(query).length / typed.length);
    for (const result of results) {
      const coverage = Math.min(1, result.covered / Math.min(total, WEIGHTS.max_query));
      result.score *= coverage >= required ? SEARCH_INDEX.kindWeights[result.entry.kind] * coverage : 0;
    }
    const best = Math.max(0, ...results.map(({ score }) => score));
    for (const result of results) {
      const { length, explanation } = longestQuote(result.entry, typed);
      if (length) Object.assign(result, { score: best + length, explanation });
    }
    results.sort((a, b) => Math.round(b.score * 1e6) - Math.round(a.score * 1e6));
    return results.filter(({ score }) => score > best * WEIGHTS.cutoff);
  }

  /** @param {string} query */
  unknownWords(query) {
    const typed = this.typedStems(query);
    const explained = synonymsOf(typed).flatMap(([phrase]) => stems(phrase));
    const unknown = queryWords(query).filter(
      (_, number) => !this.vocabulary.has(typed[number]) && !explained.includes(typed[number]),
    );
    return [...new Set(unknown)];
  }

  /** @param {string} query */
  terms(query) {
    const typed = this.typedStems(query);
    return new Map([
      ...weightedTerms(typed, 1),
      ...synonymsOf(typed).flatMap(([, synonym]) => weightedTerms(stems(synonym), WEIGHTS.synonym)),
    ]);
  }

  /** @param {string} query */
  typedStems(query) {
    const typed = queryWords(query);
    return typed.map((word, number) => (number < typed.length - 1 ? stem(word) : this.complete(word)));
  }

  /** @param {string} word */
  complete(word) {
    const own = stem(word);
    if (this.vocabulary.has(own) || SYNONYM_STEMS.has(own) || !/^[a-z]{3,}$/.test(word)) return own;
    const shortened = [own.slice(0, -1), own.slice(0, -2)];
    /** @param {string} known */
    const distance = (known) => Math.abs(known.length - own.length);
    const similar = [...this.vocabulary].filter(
      (known) => known.startsWith(word) || (known.length > 3 && shortened.includes(known)),
    );
    return similar.sort().sort((a, b) => distance(a) - distance(b))[0] ?? own;
  }
}

/** The course is listed first, unless the query is a command, a flag or a Python name. @param {string} query */
function isForManual(query) {
  if (COMMAND.test(query) || FLAG.test(query)) return true;
  const name = query.replace("()", "").toLowerCase();
  /** @param {SearchEntry} entry */
  const isTerm = ({ kind, title }) => kind === "glossary" && title.toLowerCase() === name;
  if (SEARCH_INDEX.course.some(isTerm)) return false; // such as ReadIndex
  if (PYTHON_NAME.test(query)) {
    const ending = `.${name.split(".").at(-1)}`;
    return SEARCH_INDEX.manual.some(
      ({ kind, text }) => kind === "api" && text.toLowerCase().endsWith(ending),
    );
  }
  // A subcommand of several words, such as `lesson check`. A single one, such as `watch`, is also a topic.
  const commands = SEARCH_INDEX.manual.filter(({ address }) => address.startsWith("manual/commands/"));
  return name.includes(" ") && commands.some(({ title }) => title.replace(COMMAND, "").trim() === name);
}

// --- the page -----------------------------------------------------------------------------------

/** @param {string} tag @param {object} properties @param {...(Node | string)} children */
function create(tag, properties, ...children) {
  const node = Object.assign(document.createElement(tag), properties);
  node.append(...children);
  return node;
}

/**
 * Returns the sentence that has the most terms.
 * @param {SearchEntry} entry @param {SearchTerms} terms
 */
function excerpt(entry, terms) {
  /** @param {string} sentence */
  const relevance = (sentence) => {
    const line = stemLine(sentence);
    return [...terms].reduce((sum, [term, weight]) => sum + (line.includes(term) ? weight : 0), 0);
  };
  const isShort = entry.kind === "glossary" || entry.kind === "scene";
  const sentences = isShort ? [entry.text] : entry.text.split(/(?<=[.?!]) (?=[A-Z])|\n/);
  let best = sentences.reduce((found, next) => (relevance(next) > relevance(found) ? next : found));
  if (!isShort && best.length > EXCERPT_LENGTH) best = best.slice(0, EXCERPT_LENGTH).replace(/\s*\S*$/, "…");
  return best;
}

/** @param {string} sentence @param {SearchTerms} terms */
function withMarks(sentence, terms) {
  return sentence
    .split(/([A-Za-z0-9]+)/)
    .map((word) => (terms.has(stemLine(word)) ? create("mark", {}, word) : word));
}

/** @param {SearchResult[]} results @param {SearchTerms} terms */
function resultList(results, terms) {
  const items = results.map(({ entry, explanation }) => {
    const quote = explanation || excerpt(entry, terms);
    const address = new URL(entry.address, location.href);
    // Only the course has folds, and `book.js` opens the one with the quote.
    if (["section", "tutorial"].includes(entry.kind)) address.searchParams.set("quote", quote.slice(0, 60));
    return create(
      "li",
      {},
      create("a", { href: address.href }, entry.title),
      create("small", {}, entry.label),
      create("p", {}, ...(explanation ? [explanation] : withMarks(quote, terms))),
    );
  });
  return create("ul", {}, ...items);
}

/** @param {{ title: string, results: SearchResult[], terms: SearchTerms }} group */
function resultGroup({ title, results, terms }) {
  const group = create(
    "section",
    {},
    create("h2", {}, title),
    resultList(results.slice(0, SHOWN_RESULTS), terms),
  );
  const rest = results.slice(SHOWN_RESULTS);
  if (rest.length) {
    const more = create("details", {}, create("summary", {}, `${rest.length} more`));
    more.addEventListener("toggle", () => more.append(resultList(rest, terms)), { once: true });
    group.append(more);
  }
  return group;
}

function startPage() {
  const indexes = {
    "In the course": new Index(SEARCH_INDEX.course),
    "In the manual": new Index(SEARCH_INDEX.manual),
  };
  const field = /** @type {HTMLInputElement} */ (document.querySelector("form.search input"));

  function show() {
    const query = field.value.trim();
    const groups = Object.entries(indexes)
      .map(([title, index]) => ({
        title,
        results: index.search(query).filter(({ entry }) => entry.address),
        terms: index.terms(query),
      }))
      .filter(({ results }) => results.length);
    if (isForManual(query)) groups.reverse();
    document.getElementById("search-results")?.replaceChildren(...groups.map(resultGroup));
    const [inCourse, inManual] = Object.values(indexes).map((index) => index.unknownWords(query));
    const unknown = inCourse.filter((word) => inManual.includes(word));
    const status = unknown.length ? [`Words that matched nothing: ${unknown.join(", ")}.`] : [];
    if (query && !groups.length) {
      status.unshift("Nothing matches this query.");
      status.push("Try other words, in English, or paste an error message.");
    }
    document.getElementById("search-status")?.replaceChildren(status.join(" "));
  }

  field.value = new URLSearchParams(location.search).get("q") ?? "";
  field.addEventListener("input", show);
  // Back then returns to the results. Safari limits how often a page may change its address.
  field.addEventListener("change", () =>
    history.replaceState(null, "", `?q=${encodeURIComponent(field.value)}`),
  );
  show();
}

if (typeof document !== "undefined") startPage();

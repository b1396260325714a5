// SPDX-License-Identifier: Apache-2.0
// The search page. A classic script without a worker, because browsers load neither modules nor workers from file://.
'use strict';

/** @typedef {{ anchor: string, heading: string, text: string }} Section */
/** @typedef {{ path: string, weight: number, sections: Section[] }} Page */
/** @typedef {Section & { titleTerms: string[], headingTerms: string[], textTerms: string[] }} IndexedSection */

(() => {
  const MAX_RESULTS = 30;
  const EXCERPT_LENGTH = 260;
  const WORD = /[\p{L}\p{N}]+/gu;
  // Frozen names of options and older messages have the words on the left.
  const SYNONYMS = new Map([
    ['folder', 'directory'],
    ['processor', 'cpu'],
    ['authority', 'ca'],
    ['cert', 'certificate'],
    ['golang', 'go'],
  ]);
  const FILLERS = new Set(['a', 'an', 'the', 'how', 'do', 'i', 'to', 'of', 'is', 'my']);

  /**
   * Gives the forms of a word one stem, such as "expir" for "expired", "expires" and "expiry".
   * @param {string} word
   */
  function stem(word) {
    const lower = word.toLowerCase();
    const singular = lower.replace(/(?<=..)ies$/, 'y').replace(/(?<=..[^s])s$/, '');
    return (SYNONYMS.get(singular) ?? singular).replace(/(?<=...)(ing|ied|ed|e|y)$/, '');
  }

  /** @param {string} text */
  function termsOf(text) {
    return (text.match(WORD) ?? []).filter((word) => !FILLERS.has(word.toLowerCase())).map(stem);
  }

  const pages = /** @type {Page[]} */ (Reflect.get(globalThis, 'searchIndex')).map((page) => {
    const titleTerms = termsOf(page.sections[0].heading);
    const sections = page.sections.map((section) => ({
      ...section,
      titleTerms,
      headingTerms: termsOf(section.heading),
      textTerms: termsOf(section.text),
    }));
    return { ...page, sections, terms: new Set(sections.flatMap((each) => [...each.headingTerms, ...each.textTerms])) };
  });

  /**
   * Counts the places at which the terms follow each other.
   * @param {string[]} terms
   * @param {string[]} phrase
   */
  function count(terms, phrase) {
    return terms.filter((_, start) => phrase.every((term, offset) => terms[start + offset] === term)).length;
  }

  /**
   * The text counts as in BM25: repetitions add less and less, and a long section needs more of them.
   * @param {IndexedSection} section
   * @param {string[]} phrase
   */
  function match(section, phrase) {
    const found = count(section.textTerms, phrase);
    const inText = (2.2 * found) / (found + 0.6 + section.textTerms.length / 300);
    return inText + (count(section.headingTerms, phrase) ? 2 : 0) + (count(section.titleTerms, phrase) ? 1 : 0);
  }

  /**
   * Returns the pages that have the terms, the best first, each with its best section. Of three or more terms, a page may
   * lack one, because the manual may use another word than the question.
   * @param {string[]} terms
   */
  function search(terms) {
    const needed = terms.length < 3 ? terms.length : terms.length - 1;
    const rarities = terms
      .map((term) => pages.filter((page) => page.terms.has(term)).length)
      .map((having) => Math.log(1 + pages.length / (having + 1)));
    /** @param {IndexedSection} section */
    const score = (section) => {
      const matches = terms.map((term) => match(section, [term]));
      const share = matches.filter(Boolean).length / terms.length;
      const asPhrase = terms.length > 1 ? match(section, terms) : 0;
      return share * matches.reduce((sum, each, index) => sum + (each + asPhrase) * rarities[index], 0);
    };
    return pages
      .filter((page) => terms.filter((term) => page.terms.has(term)).length >= needed)
      .map((page) => {
        const ranked = page.sections.map((section) => ({ section, score: score(section) }));
        ranked.sort((a, b) => b.score - a.score);
        // Each further section counts a third of the one before.
        const total = ranked.reduce((sum, each, index) => sum + each.score / 3 ** index, 0);
        return { page, section: ranked[0].section, score: page.weight * total };
      })
      .sort((a, b) => b.score - a.score);
  }

  /**
   * Replaces a word that no page has by the shortest one that begins with it, because the user may still be typing.
   * @param {string} term
   */
  function completed(term) {
    if (pages.some((page) => page.terms.has(term))) return term;
    const longer = pages.flatMap((page) => [...page.terms].filter((each) => each.startsWith(term)));
    return longer.sort((a, b) => a.length - b.length)[0] ?? term;
  }

  /**
   * @param {string} tag
   * @param {(Node | string)[]} children
   */
  function element(tag, ...children) {
    const created = document.createElement(tag);
    created.append(...children);
    return created;
  }

  /**
   * Returns the text around the first match, with the terms marked.
   * @param {string} text
   * @param {string[]} terms
   */
  function excerpt(text, terms) {
    const first = [...text.matchAll(WORD)].find((word) => terms.includes(stem(word[0])))?.index ?? 0;
    const start = text.lastIndexOf(' ', first - EXCERPT_LENGTH / 4) + 1;
    const parts = text.slice(start, start + EXCERPT_LENGTH).split(/([\p{L}\p{N}]+)/u);
    const marked = parts.map((part) => (terms.includes(stem(part)) ? element('mark', part) : part));
    return element('p', start > 0 ? '… ' : '', ...marked, start + EXCERPT_LENGTH < text.length ? ' …' : '');
  }

  /** @param {string} query */
  function show(query) {
    const terms = termsOf(query).map(completed);
    const results = terms.length > 0 ? search(terms) : [];
    const items = results.slice(0, MAX_RESULTS).map(({ page, section }) => {
      const isTop = section === page.sections[0];
      const link = element('a', page.sections[0].heading, isTop ? '' : ` › ${section.heading}`);
      link.setAttribute('href', isTop ? page.path : `${page.path}#${section.anchor}`);
      return element('li', link, element('small', page.path), excerpt(section.text, terms));
    });
    const shown = results.length > MAX_RESULTS ? `; these are the first ${MAX_RESULTS}` : '';
    const summary = terms.length > 0 ? `Matching pages: ${results.length}${shown}.` : 'Type some words above.';
    document.querySelector('#summary')?.replaceChildren(summary);
    document.querySelector('#results')?.replaceChildren(...items);
  }

  const input = /** @type {HTMLInputElement} */ (document.querySelector('input[name=q]'));
  input.value = new URLSearchParams(location.search).get('q') ?? '';
  input.addEventListener('input', () => {
    show(input.value);
    // The back button then returns to these results.
    history.replaceState(null, '', `?${new URLSearchParams({ q: input.value })}`);
  });
  input.focus();
  show(input.value);
})();

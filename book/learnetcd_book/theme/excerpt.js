// With `?evening` in its address, a chapter shows only what that path takes from it (`evening.py`).

/** @param {HTMLTemplateElement} template */
function showExcerpt(template) {
  /** @type {{ title: string, preview: string, headings: string[], exercises: string[] }} */
  const { title, preview, headings, exercises } = JSON.parse(template.dataset.selection ?? "");
  const chapter = document.querySelector("article > section");
  const top = chapter?.querySelector("h1");
  if (!chapter || !top) return;

  document.title = top.textContent = title;
  if (preview) [...chapter.querySelectorAll(":scope > p")].at(-1)?.replaceChildren(preview);

  for (const section of chapter.querySelectorAll(":scope > section")) {
    const heading = section.querySelector("h2")?.textContent ?? "";
    // Sphinx adds a link symbol to a heading, and curls its quotes.
    if (headings.includes(heading.replace(/¶$/, "").replaceAll("’", "'"))) continue;
    document.querySelector(`.toc-tree a[href="#${section.id}"]`)?.parentElement?.remove();
    section.remove();
  }
  for (const block of chapter.querySelectorAll("div[data-exercise-name]")) {
    if (!exercises.includes(block.getAttribute("data-exercise-name") ?? "")) block.remove();
  }

  const listings = chapter.querySelectorAll(".literal-block-wrapper:has(.highlight-python), .listing-run");
  for (const listing of listings) listing.remove();

  // The reader has only this page, and knows neither the chapters' numbers nor the exercises'.
  for (const paragraph of chapter.querySelectorAll("section > p, .exercise > .admonition-title")) {
    paragraph.innerHTML = paragraph.innerHTML
      .replace(/\s\((chapter\s\d+|To use a real server[^)]*)\)/g, "")
      .replace(/(?<=[Tt]his\s)chapter/g, "part")
      .replace(/^Exercise [\w.]+:/, "Your turn:");
  }

  const [header, footer, sidebar] = template.content.children;
  top.before(header);
  chapter.append(footer);
  document.querySelector(".sidebar-tree")?.replaceWith(sidebar);
  document.querySelector(".related-pages")?.remove();
}

const excerptTemplate = document.querySelector("template#excerpt");
if (excerptTemplate instanceof HTMLTemplateElement && new URLSearchParams(location.search).has("evening")) {
  showExcerpt(excerptTemplate);
}

// Corrections to the accessibility of the theme's markup. They run after the theme has set up the page.
addEventListener("load", () => {
  // The copy button of a code block is not a navigation landmark.
  for (const nav of document.querySelectorAll(".md-code__nav")) nav.role = "none";
  // A wide table must be scrollable with the keyboard.
  for (const table of document.querySelectorAll(".md-typeset__scrollwrap")) table.tabIndex = 0;
  // Markdown cannot say that the corner of a table is not a heading.
  for (const corner of document.querySelectorAll("th:empty")) corner.replaceWith(document.createElement("td"));
});

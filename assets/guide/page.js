// Substitutes this site's URL into the examples, so that they work when copied.
const site = new URL(".", location.href).href;
for (const code of document.querySelectorAll("pre code"))
  code.textContent = code.textContent.replaceAll("https://your.host/locks/", () => site);

// A link to a part of the guide unfolds it, and printing unfolds them all.
const unfold = (selector) => {
  for (const heading of document.querySelectorAll(selector)) heading.closest("details").open = true;
};
for (const type of ["load", "hashchange"]) addEventListener(type, () => unfold(".part :target"));
addEventListener("beforeprint", () => unfold(".part h2"));

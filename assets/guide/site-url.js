// Substitutes this site's URL into the examples, so that they work when copied.
const site = new URL(".", location.href).href;
for (const code of document.querySelectorAll("pre code"))
  code.textContent = code.textContent.replaceAll("https://your.host/locks/", () => site);

// Puts this site's address into the examples, so that they work as they are copied.
const site = new URL(".", location.href).href;
for (const code of document.querySelectorAll("pre code"))
  code.textContent = code.textContent.replaceAll("https://your.host/locks/", () => site);

// Substitutes this site's URL into the examples, so that they work when copied.
const site = new URL(".", location.href).href;
for (const code of document.querySelectorAll("pre code"))
  code.textContent = code.textContent.replaceAll("https://your.host/locks/", () => site);

// A link to a part of the guide unfolds it.
for (const type of ["load", "hashchange"])
  addEventListener(type, () =>
    document.querySelector(".part :target")?.closest("details").toggleAttribute("open", true),
  );

// Filters the symptoms page. Pasted log lines are noisy, so a known error message takes precedence
// over keyword matches.

const tokenize = (text) => text.toLowerCase().match(/[a-z0-9]+/g) ?? [];
const textsOf = (entry, selector) =>
  [...entry.querySelectorAll(selector)].map((it) => tokenize(it.textContent).join(" "));
const entries = [...document.querySelectorAll(".incidents > li")].map((element) => ({
  element,
  messages: textsOf(element, "samp"),
  text: ` ${textsOf(element, ":scope > :is(.system, h2, pre, .runs)").join(" ")}`,
}));

function matching(typed) {
  const quoted = entries.filter(({ messages }) => messages.some((message) => typed.join(" ").includes(message)));
  if (quoted.length > 0) return quoted;
  // Weight each word by inverse document frequency.
  const hits = [...new Set(typed)]
    .filter((word) => word.length > 2)
    .map((word) => entries.filter(({ text }) => text.includes(` ${word}`)));
  const score = (entry) => hits.reduce((sum, found) => sum + (found.includes(entry) ? 1 / found.length : 0), 0);
  const best = Math.max(...entries.map(score));
  return entries.filter((entry) => score(entry) > best / 2);
}

const search = document.querySelector("search");
const field = search.querySelector("textarea");

function filter() {
  const found = matching(tokenize(field.value));
  for (const entry of entries) entry.element.toggleAttribute("hidden", found.length > 0 && !found.includes(entry));
  const result =
    found.length > 0
      ? `Showing ${found.length} of ${entries.length} symptoms.`
      : "Nothing matches, so all symptoms are shown.";
  search.querySelector("[role=status]").textContent = field.value.trim() && result;
}

search.hidden = false;
field.addEventListener("input", filter);
// The browser restores the text when the user navigates back from a run.
addEventListener("pageshow", filter);

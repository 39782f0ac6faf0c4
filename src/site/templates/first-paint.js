// Generated from the keys of the pages by cargo xtask codegen.
// Tells the styles and `start.js` whether the URL names a run or a step. It blocks rendering, so that
// the introduction shifts nothing.
if (
  {{ self::content_keys_json() }}
    [document.documentElement.dataset.page].some((key) => new URLSearchParams(location.search).has(key))
)
  document.documentElement.dataset.linked = "";

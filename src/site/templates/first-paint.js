// Generated from the keys of the pages by cargo xtask codegen.
// Tells the styles and `start.js` whether the URL names a run or a step. It blocks rendering, so that
// the introduction shifts nothing.
{
  const query = new URLSearchParams(location.search);
  // Other sites use `t` for a timestamp or a tracking code, which the app drops.
  const isTime = (text) =>
    /^[\d.]+$/.test(text) ? Number(text) <= {{ self::max_time_seconds() }} : /^([\d.]+\s*(ms|min|[smhd])\s*)+$/.test(text);
  if (!query.getAll("t").some(isTime)) query.delete("t");
  const keys = {{ self::content_keys_json() }};
  if (keys[document.documentElement.dataset.page].some((key) => query.has(key)))
    document.documentElement.dataset.linked = "";
}

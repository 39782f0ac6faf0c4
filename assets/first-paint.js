// Tells the styles whether the URL names a run. It blocks rendering, so that the introduction shifts nothing.
// A site that passes the bare link on may add its tracking parameters.
if ([...new URLSearchParams(location.search).keys()].some((key) => !/^(theme|ref|utm_.*|.*clid)$/.test(key)))
  document.documentElement.dataset.linked = "";

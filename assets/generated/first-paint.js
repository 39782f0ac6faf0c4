// Generated from the keys of the pages by cargo xtask codegen.
// Tells the styles and `start.js` whether the URL names a run or a step. It blocks rendering, so that
// the introduction shifts nothing.
{
  const query = new URLSearchParams(location.search);
  // Other sites use `t` for a timestamp or a tracking code, which the app drops.
  const isTime = (text) =>
    /^[\d.]+$/.test(text) ? Number(text) <= 3600000 : /^([\d.]+\s*(ms|min|[smhd])\s*)+$/.test(text);
  if (!query.getAll("t").some(isTime)) query.delete("t");
  const keys = {"lesson":["step","present"],"simulator":["exercise","library","service","workload","scenario","storage","fence-reads","lease","pause","pause-at","outage-mode","renew","check","abort","retry-work","work","every","schedule","hold","interval","deadline","renew-threshold","using","manager","unlock","shutdown","clients","latency","jitter","seed","faults","client-a","starts","tick","max-session","lock-delay","watch-retry","node-check","request-timeout","silence-timeout","reconnect","request-retries","renew-retry","db-time","pool","keepalive","worst-backoff","nodes","retry","tries","max-wait","once","token","release","extend","recheck","lag","clock","slew","sequencer","restart","standby","start-timeout","cache","scheduler-threads","scheduled-jobs","query-check","user-timeout","t","controls","explanation","state","quiz","ask","map","client-view","present","impossible","names","heading","fencing","compare"]};
  if (keys[document.documentElement.dataset.page].some((key) => query.has(key)))
    document.documentElement.dataset.linked = "";
}
import type { Page } from "@playwright/test";

interface TraceEvent {
  name: string;
  ph: string;
  pid: number;
  tid: number;
  tdur?: number;
  args: { name?: string };
}

/**
 * Returns the CPU time, in milliseconds, of the longest main-thread task while `act` runs. CPU time
 * is used instead of wall time so that the result does not depend on machine load. Returns
 * `undefined` if the trace is incomplete, which can happen when the browser is busy.
 */
export async function longestTask(page: Page, act: () => Promise<unknown>): Promise<number | undefined> {
  const browser = page.context().browser();
  if (browser === null) throw new Error("the page has no browser");
  await browser.startTracing(page, { categories: ["toplevel"] });
  await act();
  const trace = parseTrace((await browser.stopTracing()).toString());
  if (trace === undefined) return undefined;
  const threadId = ({ pid, tid }: TraceEvent) => `${pid} ${tid}`;
  const threadNames = trace.traceEvents.filter(({ name, args }) => name === "thread_name" && args.name === "CrRendererMain");
  const mainThreads = new Set(threadNames.map(threadId));
  const tasks = trace.traceEvents.filter((event) => event.ph === "X" && /RunTask$/.test(event.name) && mainThreads.has(threadId(event)));
  const durations = tasks.flatMap(({ tdur }) => tdur ?? []);
  if (durations.length === 0) throw new Error("no task was measured");
  return durations.reduce((a, b) => Math.max(a, b)) / 1_000;
}

function parseTrace(json: string): { traceEvents: TraceEvent[] } | undefined {
  try {
    return JSON.parse(json);
  } catch {
    return undefined;
  }
}

/** Whether the browser has WebAssembly. Without it, neither a retry nor another frame can start the app. */
export const HAS_WEBASSEMBLY = "WebAssembly" in globalThis;

/** The reason that a notice gives if it has not. */
export const NO_WEBASSEMBLY_TEXT =
  "It needs WebAssembly, which is turned off in this browser, for example by Lockdown Mode.";

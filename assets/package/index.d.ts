export type { Keys } from "./keys.js";

export interface Player {
  play(): void;
  pause(): void;
  /** Goes to the next turning point. */
  step(): void;
  /** Shows the run up to this moment. */
  seek(seconds: number): void;
  /** Shows what the attributes say, without the reader's changes. */
  reset(): void;
}

export interface LockSimulatorElement extends HTMLElement {
  readonly player: Player;
}

declare global {
  interface HTMLElementTagNameMap {
    "lock-simulator": LockSimulatorElement;
  }

  interface GlobalEventHandlersEventMap {
    "lock-simulator:ready": CustomEvent<object>;
    "lock-simulator:change": CustomEvent<{ query: string; headline: string | null }>;
    "lock-simulator:answer": CustomEvent<{ query: string; question: string; answer: string; right: string; correct: boolean }>;
    "lock-simulator:exercise": CustomEvent<{ exercise: number; solved: boolean; query: string }>;
    "lock-simulator:failure": CustomEvent<object>;
  }
}

export type { Keys } from "./keys.js";

export interface Player {
  play(): void;
  pause(): void;
  /** Advances to the next key event. */
  step(): void;
  /** Pauses playback at the given simulation time. */
  seek(seconds: number): void;
  /** Discards the user's changes and restores the run that the attributes specify. */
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
    "lock-simulator:answer": CustomEvent<{
      query: string;
      question: string;
      answer: string;
      right: string;
      correct: boolean;
    }>;
    "lock-simulator:exercise": CustomEvent<{ exercise: number; solved: boolean; query: string }>;
    "lock-simulator:failure": CustomEvent<object>;
  }
}

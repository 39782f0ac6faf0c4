import type { DetailedHTMLProps, HTMLAttributes } from "react";
import type { Keys, LockSimulatorElement } from "./index.js";

declare module "react" {
  namespace JSX {
    interface IntrinsicElements {
      "lock-simulator": DetailedHTMLProps<HTMLAttributes<LockSimulatorElement>, LockSimulatorElement> & Keys;
    }
  }
}

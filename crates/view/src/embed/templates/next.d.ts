import "react";

declare module "react" {
  namespace JSX {
    interface IntrinsicElements {
      "lock-simulator": Record<string, unknown>;
    }
  }
}

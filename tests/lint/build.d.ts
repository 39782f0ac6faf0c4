// Modules that exist only during the build.
declare module "build:*";
declare module "*.css";
declare module "*/lock-simulator.js";

// Only recent browsers have this method.
interface Uint8ArrayConstructor {
  fromBase64?(text: string): Uint8Array<ArrayBuffer>;
}

"use client";
import "lock-simulator";

export default function Bundled() {
  return <lock-simulator pause={3} />;
}

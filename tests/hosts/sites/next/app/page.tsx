import Link from "next/link";

export default function Post() {
  return (
    <main>
      FIGURES
      <Link href="/other">Elsewhere</Link>
    </main>
  );
}

import Link from "next/link";

export default function Other() {
  return <Link href="/">To the post</Link>;
}

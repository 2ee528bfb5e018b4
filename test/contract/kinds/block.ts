import { partContract } from "../file-parts.ts";

export const contract = partContract({
  kind: "block",
  identity: { name: "one" },
  otherIdentity: { name: "two", marker: "// {mark} {name}" },
  holding: (content) => ({ content }),
  text: "# BEGIN one (managed by Conn3x)\nfirst\n# END one (managed by Conn3x)\n",
  invalid: [
    [{ name: "" }, "name"],
    [{ insert_match: "middle" }, "insert_match"],
    [{ marker: "# example" }, "marker"],
    [{ marker: "\n# {mark} {name}" }, "marker"],
    [{ content: "# END one (managed by Conn3x)" }, "content"],
    [{ insert_after: "(" }, "insert_after"],
    [{ insert_before: "(" }, "insert_before"],
  ],
});

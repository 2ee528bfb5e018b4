import { partContract } from "../file-parts.ts";

export const contract = partContract({
  kind: "ini",
  identity: { section: "log", key: "level" },
  otherIdentity: { section: "audit", key: "file" },
  holding: (word) => ({ value: word, values: [word] }),
  text: "[log]\nlevel = first\n",
  invalid: [
    [{ section: "[log]" }, "section"],
    [{ section_with: "Destination" }, "section_with"],
    [{ key: "a=b" }, "key"],
    [{ value: "a\n[other]" }, "value"],
    [{ value: null, secret_value: "a\n[other]" }, "secret_value"],
    [{ value: null, values: [] }, "values"],
    [{ separator: "->" }, "separator"],
  ],
});

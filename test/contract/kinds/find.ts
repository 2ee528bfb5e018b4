import { defineReadContract } from "../read-contract.ts";

export const contract = defineReadContract(
  {
    type: "conn3x_find",
    valid: { paths: ["/etc"] },
    invalid: [
      [{ paths: ["etc"] }, "paths"],
      [{ type: "socket" }, "type"],
      [{ depth: 0 }, "depth"],
    ],
  },
  {
    prepare: (root) => `echo text >${root}/read`,
    settings: (root) => ({ paths: [root], patterns: ["rea?"] }),
    edited: (root) => ({ paths: [root], excludes: ["*"], recurse: true }),
  },
);

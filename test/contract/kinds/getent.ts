import { defineReadContract } from "../read-contract.ts";

export const contract = defineReadContract(
  {
    type: "conn3x_getent",
    valid: { database: "passwd" },
    invalid: [
      [{ database: "-s" }, "database"],
      [{ database: "shadow" }, "database"],
      [{ key: "" }, "key"],
      [{ separator: "" }, "separator"],
    ],
  },
  {
    settings: () => ({ database: "passwd", key: "root" }),
    edited: () => ({ database: "group", key: "no-such-group" }),
  },
);

import { defineReadContract } from "../read-contract.ts";

export const contract = defineReadContract(
  { type: "conn3x_stat", valid: { path: "/etc" }, invalid: [[{ path: "etc" }, "path"]] },
  {
    prepare: (root) => `echo text >${root}/read`,
    settings: (root) => ({ path: `${root}/read`, checksum: true }),
    edited: (root) => ({ path: `${root}/missing`, follow: true }),
  },
);

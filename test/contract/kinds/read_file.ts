import { defineReadContract } from "../read-contract.ts";

export const contract = defineReadContract(
  { type: "conn3x_read_file", valid: { path: "/etc/motd" }, invalid: [[{ path: "motd" }, "path"]] },
  {
    prepare: (root) => `echo text >${root}/read`,
    settings: (root) => ({ path: `${root}/read`, sensitive: false }),
    edited: (root) => ({ path: `${root}/read`, sensitive: true }),
  },
);

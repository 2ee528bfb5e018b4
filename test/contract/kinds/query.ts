import { defineReadContract } from "../read-contract.ts";

export const contract = defineReadContract(
  {
    type: "conn3x_query",
    valid: { run: "true" },
    invalid: [
      ...["run", "cwd", "user"].map((name) => [{ [name]: "" }, name] as const),
      [{ run: null }, "run"],
      [{ run: null, argv: [] }, "argv"],
      [{ run: null, script: "" }, "script"],
      [{ interpreter: ["bash"] }, "interpreter"],
      [{ environment: { "A=B": "x" } }, "environment"],
      [{ secret_environment: { "": "x" } }, "secret_environment"],
      [{ success_codes: [] }, "success_codes"],
      [{ timeout: 0 }, "timeout"],
    ],
  },
  {
    settings: () => ({ run: "echo one" }),
    edited: () => ({ script: "exit 3", interpreter: ["sh", "-e"], any_exit_code: true }),
  },
);

import { defineLifecycleTests, useDemoHost } from "conn3x/kind/testing";
import { kinds } from "./index.js";

// The suite creates, changes, replaces and removes the object on a host inside the test process. `root` is a temporary directory.
defineLifecycleTests(
  useDemoHost(),
  [
    {
      type: "conn3x_KIND_NAME",
      settings: (root) => ({ directory: root, name: "10-welcome", text: "Welcome\n" }),
      known: "name",
      edited: (root) => ({ directory: root, name: "10-welcome", text: "It's\nclosed\n" }),
      another: (root) => ({ directory: root, name: "20-welcome", text: "It's\nclosed\n" }),
      // These scripts inspect and change the host without the kind's code.
      proof: (root) => `grep -qx Welcome ${root}/10-welcome`,
      drift: { script: (root) => `printf 'Hello\\nagain\\n' >${root}/10-welcome`, paths: ["text"] },
      vanish: (root) => `rm ${root}/10-welcome`,
    },
  ],
  kinds,
);

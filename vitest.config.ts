import { defineConfig } from "vitest/config";

/**
 * Leave their process as they found it, so that files share one and its modules: importing the sources for each file took longer
 * than its tests. A file that mocks a module or needs a fresh process is named among the exceptions.
 */
const pureTests = {
  include: [
    "src/{compiler,diagnostics,resources,revision,values,lang/eval,lang/hcl,host/inventory,host/login,host/shell}/**/*.test.ts",
    "src/{cli/render,cli/json,cli/reference,core,engine/external/plan}/**/*.test.ts",
    "src/engine/{apply,evaluate,graph,json,plan,saved,scenarios,select,state}/**/*.test.ts",
    "src/engine/*.test.ts",
  ],
  exceptions: [
    "test/integration/isolated/apply-power-failure.test.ts",
    "src/engine/state/**/*.test.ts",
    "src/core/apply/wait-for.test.ts",
    "src/lang/eval/functions/table.test.ts",
  ],
};

const tags = [
  {
    name: "exhaustive",
    description: "More cases of what other tests cover. Left out by `.ci/run` unless it is given `--all`.",
  },
];

/** A poll returns as soon as it holds. The default of one second is too short for a process to end on a busy machine. */
const expect = { poll: { timeout: 10_000 } };

const withoutHosts = {
  tags,
  expect,
  setupFiles: ["test/support/setup.ts"],
  testTimeout: 40_000,
  // The first to ask for the program bundles it.
  hookTimeout: 60_000,
  // Many wait for a process that they started: the core that is left free by default would be idle.
  maxWorkers: "100%",
};

/** Real hosts and other programs have their own pace: in CI a failure counts when it happens twice. The report says so. */
const retry = process.env.CI === "true" ? 1 : 0;

/**
 * Files of both run side by side: a file on hosts waits for them half of its time, and each has hosts of its own. More
 * than three at once would measure the machine and not us.
 */
const together = { tags, expect, maxWorkers: 3, sequence: { groupOrder: 1 } };

export default defineConfig({
  test: {
    globalSetup: ["test/support/bundles.ts"],
    projects: [
      {
        test: {
          name: "unit-pure",
          include: pureTests.include,
          exclude: pureTests.exceptions,
          isolate: false,
          ...withoutHosts,
        },
      },
      { test: { name: "unit-isolated", include: pureTests.exceptions, ...withoutHosts } },
      {
        test: {
          name: "unit",
          include: ["{src,provider,test/repo}/**/*.test.ts"],
          exclude: pureTests.include,
          globalSetup: ["test/support/left-out.ts"],
          ...withoutHosts,
        },
      },
      {
        test: {
          name: "integration",
          include: ["test/{integration,contract,differential}/**/*.test.ts"],
          ...withoutHosts,
        },
      },
      {
        test: {
          name: "engines",
          include: ["test/engines/**/*.test.ts"],
          // Else the styles of the page are imported as empty texts.
          css: true,
          setupFiles: ["test/support/setup.ts"],
          testTimeout: 60_000,
          hookTimeout: 60_000,
          retry,
          ...together,
        },
      },
      {
        test: {
          name: "lab",
          include: [
            "test/e2e/**/*.test.ts",
            "test/support/lab/**/*.test.ts",
            "test/e2e/attacks/**/*.test.ts",
          ],
          exclude: ["test/integration/hostile-servers/**"],
          globalSetup: ["test/support/lab/global-setup.ts"],
          testTimeout: 120_000,
          hookTimeout: 180_000,
          retry,
          ...together,
        },
      },
    ],
  },
});

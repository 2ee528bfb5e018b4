/**
 * @module The test tiers. A test's folder determines its project, and `test/repo/tiers.test.ts` checks that each file has exactly one.
 *
 * | command | projects | needs |
 * |---|---|---|
 * | `npm test` | unit | Node.js and the standard shell utilities |
 * | `npm run test:integration` | integration, integration-isolated | also OpenSSH, OpenSSL, Python and others |
 * | `npm run test:lab` | engines, lab | also OpenTofu, Chromium, and root on Linux |
 * | `npm run test:vm` | vm | QEMU, mmdebstrap, and root on Linux |
 */
import { relative } from "node:path";
import { defineConfig } from "vitest/config";
import { BaseSequencer, type TestSpecification } from "vitest/node";
import { getDuration } from "./scripts/ci/durations.mjs";
import { root, tiers } from "./scripts/ci/test-files.mjs";
import { viteShellText } from "./scripts/shell-text.mjs";

const testsIn = (...folders: readonly string[]): string[] =>
  folders.map((folder) => `${folder}/**/*.test.ts`);

const common = {
  // Test files share a worker process and its modules, because importing the sources takes longer than most files' tests.
  isolate: false,
  setupFiles: ["test/support/setup.ts"],
  // The default of one second is too short for a process to end on a busy machine.
  expect: { poll: { timeout: 10_000 } },
};

const withoutHosts = {
  ...common,
  // Many tests wait for a child process, so the core that Vitest leaves free by default would be idle.
  maxWorkers: "100%",
  testTimeout: 40_000,
  // The first hook that needs a program also bundles it.
  hookTimeout: 60_000,
};

/** Tests that mock a module, change V8's flags or measure the memory of their process. Each of these files runs in a new process. */
const isolatedTests = testsIn("test/integration/isolated", "test/integration/hostile-servers");

const labTier = {
  ...common,
  // A lab test uses a little more than half a core, because it also waits for its hosts. Each worker has its own lab.
  maxWorkers: 4,
  sequence: { groupOrder: 1 },
  testTimeout: 120_000,
  hookTimeout: 180_000,
};

const projects = [
  {
    ...withoutHosts,
    name: "unit",
    expect: { ...common.expect, requireAssertions: true },
    include: testsIn(...tiers.unit),
    globalSetup: ["test/support/other-tiers-notice.ts"],
  },
  {
    ...withoutHosts,
    name: "integration",
    include: testsIn(...tiers.integration),
    exclude: isolatedTests,
  },
  { ...withoutHosts, name: "integration-isolated", include: isolatedTests, isolate: true },
  {
    ...labTier,
    name: "engines",
    include: testsIn(...tiers.engines),
    // Without this, the style sheet of the HTML report is imported as an empty string.
    css: true,
  },
  {
    ...labTier,
    name: "lab",
    include: testsIn(...tiers.lab),
    globalSetup: ["test/support/lab/global-setup.ts"],
  },
  {
    ...labTier,
    name: "vm",
    include: testsIn(...tiers.vm),
    // An emulated machine occupies a whole core.
    maxWorkers: 2,
    sequence: { groupOrder: 2 },
    testTimeout: 1_200_000,
    // The first hook builds and boots the machine.
    hookTimeout: 2_400_000,
  },
];

/**
 * Starts the longest files of each project first, so that no worker is idle at the end. Projects are not interleaved,
 * because a worker is replaced whenever its project changes.
 */
class LongestFirstSequencer extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const getSeconds = ({ moduleId }: TestSpecification): number => getDuration(relative(root, moduleId));
    return files.toSorted(
      (a, b) => a.project.name.localeCompare(b.project.name) || getSeconds(b) - getSeconds(a),
    );
  }
}

export default defineConfig({
  plugins: [viteShellText],
  test: {
    globalSetup: ["test/support/bundles.ts"],
    reporters: ["default", ...(process.env.CONN3X_TEST_JOB ? ["./scripts/ci/results.mjs"] : [])],
    // `npm run coverage`. It measures only code that runs in the test process, not the bundles that tests start.
    coverage: {
      provider: "v8",
      include: ["{src,provider}/**/*.ts"],
      exclude: [
        "**/*.{test,test-d,test-helper,generated,d}.ts",
        "**/fixtures/**",
        "src/!(sdk)/**/testing/**",
      ],
      reporter: ["text-summary", "html"],
    },
    sequence: { sequencer: LongestFirstSequencer },
    projects: projects.map((test) => ({ extends: false, plugins: [viteShellText], test })),
  },
});

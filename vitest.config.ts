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
import { defineConfig } from "vitest/config";
import { BaseSequencer, type TestSpecification } from "vitest/node";
import { viteShellText } from "./scripts/shell-text.mjs";

const testsIn = (...folders: readonly string[]): string[] =>
  folders.map((folder) => `${folder}/**/*.test.ts`);

const common = {
  // Test files share a worker process and its modules, because importing the sources takes longer than most files' tests.
  isolate: false,
  setupFiles: ["test/support/setup.ts"],
  tags: [
    {
      name: "exhaustive",
      description:
        "Additional cases for behaviour that other tests cover. `.ci/run` skips them unless `--all` is set.",
    },
  ],
  // The default of one second is too short for a process to end on a busy machine.
  expect: { poll: { timeout: 10_000 } },
};

// The first hook that needs a program also bundles it.
const withoutHosts = { ...common, testTimeout: 40_000, hookTimeout: 60_000 };

/** Tests that mock a module, change V8's flags or measure the memory of their process. Each of these files runs in a new process. */
const isolatedTests = testsIn("test/integration/isolated", "test/integration/hostile-servers");

const labTier = {
  ...common,
  // Real hosts and other programs can fail by chance. In CI a test fails when it fails twice, and the report lists the retry.
  retry: process.env.CI === "true" ? 1 : 0,
  // A lab test waits for its hosts half of the time. Each worker has its own lab, and more than three overload two cores.
  maxWorkers: 3,
  sequence: { groupOrder: 1 },
};

const projects = [
  {
    ...withoutHosts,
    name: "unit",
    include: testsIn("src", "provider", "test/repo"),
    globalSetup: ["test/support/other-tiers-notice.ts"],
  },
  {
    ...withoutHosts,
    name: "integration",
    include: testsIn("test/integration", "test/contract", "test/differential"),
    exclude: isolatedTests,
  },
  { ...withoutHosts, name: "integration-isolated", include: isolatedTests, isolate: true },
  {
    ...labTier,
    name: "engines",
    include: testsIn("test/engines"),
    // Without this, the style sheet of the HTML report is imported as an empty string.
    css: true,
    testTimeout: 60_000,
    hookTimeout: 60_000,
  },
  {
    ...labTier,
    name: "lab",
    include: testsIn("test/e2e"),
    globalSetup: ["test/support/lab/global-setup.ts"],
    testTimeout: 120_000,
    hookTimeout: 180_000,
  },
  {
    ...labTier,
    name: "vm",
    include: testsIn("test/vm"),
    // An emulated machine occupies a whole core. The tests of a file build on each other, so a retry would mislead.
    maxWorkers: 1,
    retry: 0,
    sequence: { groupOrder: 2 },
    testTimeout: 1_200_000,
    // The first hook builds and boots the machine.
    hookTimeout: 2_400_000,
  },
];

/**
 * Starts the lab's files before those of the other projects. Without recorded durations Vitest orders files by size, but some of
 * the smallest lab files run for minutes. The short engine tests keep the other workers busy until those have finished.
 */
class LabFirstSequencer extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const rank = ({ project }: TestSpecification): number => (project.name === "lab" ? 0 : 1);
    return (await super.sort(files)).sort((a, b) => rank(a) - rank(b));
  }
}

export default defineConfig({
  plugins: [viteShellText],
  test: {
    globalSetup: ["test/support/bundles.ts"],
    // Many tests wait for a child process, so the core that Vitest leaves free by default would be idle.
    maxWorkers: "100%",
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
    sequence: { sequencer: LabFirstSequencer },
    projects: projects.map((test) => ({ plugins: [viteShellText], test })),
  },
});

/** @module Runs the stories about services and the kernel. */
import { samples } from "../../stories/sample.ts";
import { describeLab } from "../../support/lab/for-tests.ts";
import { defineStoryTests } from "./story-suite.ts";

describeLab("stories about services and the kernel", () => defineStoryTests(samples.system));

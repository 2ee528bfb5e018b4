/** @module Runs the stories about software. */
import { samples } from "../../stories/sample.ts";
import { describeLab } from "../../support/lab/for-tests.ts";
import { defineStoryTests } from "./story-suite.ts";

describeLab("stories about software", () => defineStoryTests(samples.software));

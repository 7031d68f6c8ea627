// SPDX-License-Identifier: Apache-2.0
// Gathers the events of each failure into one story. It reads kinds, states and fields, and no sentence.
import type { ClusterEvent } from "../api/routes";

export interface Step {
  label: string;
  event: ClusterEvent;
}

export interface Story {
  first: ClusterEvent;
  title: string;
  steps: Step[];
  /** Each guest that went down, with the event that ended that. */
  guests: Map<string, ClusterEvent | undefined>;
}

const HOST_FAILURES: Record<string, string> = { "node.lost": "was lost", "node.rebooted": "rebooted" };
const GUEST_FAILURES: Record<string, string> = { "guest.crashed": "crashed" };
const HOST_STEPS: Record<string, string> = {
  "node.lost": "lost",
  "node.rebooted": "rebooted",
  "fence.started": "fencing",
  "fence.delayed": "waiting",
  "fence.suspended": "waiting",
  "fence.failed": "failed",
  "fence.timed-out": "failed",
  "guard.expiry-delayed": "waiting",
};
const HOST_STATES: Record<string, string> = { fenced: "fenced", online: "back", maintenance: "back", arbiter: "back" };
const GUEST_STEPS: Record<string, string> = { "guest.crashed": "crashed", "guest.start-failed": "failed", "guest.held": "held" };
const GUEST_ENDS: Record<string, string> = {
  "guest.started": "restarted",
  "guest.node-back": "back",
  "guest.not-restarted": "stopped",
  "guest.recovery-cancelled": "stopped",
  "guest.stopped-with-node": "stopped",
  "guest.stop-requested": "stopped",
  "guest.deleted": "stopped",
};

class Teller {
  readonly stories: Story[] = [];
  private readonly ofHost = new Map<string, Story>();
  private readonly ofGuest = new Map<string, Story>();

  private begin(event: ClusterEvent, what: string): Story {
    const story: Story = {
      first: event,
      title: `${event.subject} ${what}${event.count ? ` (the last of ${event.count} times)` : ""}`,
      steps: [],
      guests: new Map(),
    };
    this.stories.unshift(story);
    return story;
  }

  takeOfHost(event: ClusterEvent): void {
    const failure = HOST_FAILURES[event.kind];
    if (failure && this.ofHost.get(event.subject)?.first.kind !== "node.lost") this.ofHost.set(event.subject, this.begin(event, failure));
    const label = HOST_STEPS[event.kind] ?? HOST_STATES[event.state ?? ""];
    if (label) this.ofHost.get(event.subject)?.steps.push({ label, event });
    if (label === "back") this.ofHost.delete(event.subject);
  }

  private causeOf(event: ClusterEvent): Story | undefined {
    const failure = GUEST_FAILURES[event.kind];
    if (failure) return this.begin(event, failure);
    if (!["guest.lost", "guest.released"].includes(event.kind)) return undefined;
    // A user who is limited to groups sees no events of hosts.
    return this.ofHost.get(event.nodes[0] ?? "") ?? this.begin(event, "lost its host");
  }

  takeOfGuest(event: ClusterEvent): void {
    const { subject, kind } = event;
    const last = this.ofGuest.get(subject);
    const story = last && !last.guests.get(subject) ? last : this.causeOf(event);
    if (!story) {
      if (kind === "guest.ready") last?.steps.push({ label: "ready", event });
      if (kind === "guest.ready" || event.state) this.ofGuest.delete(subject);
      return;
    }
    const label = GUEST_ENDS[kind] ?? GUEST_STEPS[kind] ?? (kind.startsWith("guest.waiting") ? "waiting" : story.first === event && "lost");
    if (label) story.steps.push({ label, event });
    story.guests.set(subject, kind in GUEST_ENDS || (event.state === "stopped" && ["guest.crashed", "guest.released"].includes(kind)) ? event : undefined);
    this.ofGuest.set(subject, story);
  }
}

/** The events are the oldest first, and the stories the newest. A host that reboots without guests is no failure. */
export function storiesOf(events: ClusterEvent[]): Story[] {
  const teller = new Teller();
  for (const event of events) {
    if (/^(node|fence|guard)\./.test(event.kind)) teller.takeOfHost(event);
    if (event.kind.startsWith("guest.")) teller.takeOfGuest(event);
  }
  return teller.stories.filter((story) => story.guests.size || story.first.kind !== "node.rebooted");
}

domus-rules(5)

; SPDX-License-Identifier: Apache-2.0

# NAME

domus-rules - what a policy may say about guests and nodes

# EXAMPLE

```
group web { guests web* }
apart     web                        # never two on one node
apart     db* on rack weight 50      # if possible not in one rack
prefer    mail* on node where san == "fast" weight 50
order     db1 ready then app1
reserve   capacity for 1 node failure
window    patch saturdays 02:00-04:00 tz "Europe/Berlin"
drain     node n2 during patch
```

# TEXT

Each statement has a line of its own. It may go on over the end of the line where a bracket is open. The order of the lines does
not matter, with one exception (see *WHEN RULES DISAGREE*). What follows a *#* is for people.

A *name* has letters, digits, dots, dashes and underscores. Every other text, and a name that is also a word of this language or
looks like a number, stands in double quotes. Within quotes there are no escapes.

The words of the language are those that are printed in bold in this page. *guest* and *guests*, *node* and *nodes*, *move* and
*moves*, *failure* and *failures* mean the same.

A _TIME_ is a number with a unit right behind it: *60s*, *10min*, *2h*, *1d*. All numbers are whole ones.

# GROUPS AND SETS

*group* _NAME_ *{* *guests* _SET_ *}*++
*group* _NAME_ *{* *nodes* _SET_ *}*
	Gives a set a name, for other sets to use. Groups may hold groups. A group hides a guest or node of the same name; in
	double quotes that one is meant.

A _SET_ holds the guests or nodes that fit now, not the ones that fitted when the policy was written. It is written as one of

	_NAME_ ...++
_NAME_ ... *where* _CONDITION_++
*where* _CONDITION_

Names may be patterns, in which *\** stands for any characters and *?* for one. A set of nodes has the word *node* before it. A set of
guests needs the word *guests* only if it has no names:

```
priority guests where tier == "db" 100
```

A _CONDITION_ compares facts, which people set and agents measure (see *domus*(8)):

_FACT_ *==* _VALUE_, _FACT_ *!=* _VALUE_
	The value is a text, a number, *true* or *false*.

_FACT_ *<* _NUMBER_, also *<=*, *>*, *>=*
	*80%* is 80, and *5min* is 300.

_FACT_ *has* _TEXT_
	The fact is a list, and this is one of its items.

_FACT_ *like* _PATTERN_
	The fact is a text that fits, with *\** and *?* as in names.

*in* _NAME_
	The guest or node bears this name, fits this pattern, or is in this group.

*not*, *and*, *or* and brackets join conditions; *and* binds more closely than *or*. A comparison does not hold for a guest or node that lacks the fact, or
has one of another type: *rack != "r1"* is false without a rack, *not rack == "r1"* is true. Each guest and node has the fact *name*.

# WHERE GUESTS RUN

Without a weight, a rule is never broken by the cluster itself: rather a guest does not run. With one it is a wish. All wishes are
added up for each node that comes into question, and the node with the best sum is taken; so only the proportions of weights matter.

A _PLACE_ is *node*, or a fact by which nodes belong together: all nodes with the same *rack* are one place. A node without that
fact is a place of its own.

*apart* _GUESTS_ [*on* _PLACE_] [*weight* _N_]
	No two of them in one place.

*together* _GUESTS_ [*on* _PLACE_] [*weight* _N_]
	All of them in one place. Without a weight, guests on one node migrate as a group: when a person migrates one of them, when one fails back,
	and when one cannot start where the others run. If one migration fails, the other guests come back; to a drained node only after *node activate*.
	Until then the group is split, and the guest that stays says so. Balance moves no such group.

*prefer* _GUESTS_ *on* *node* _SET_ *weight* _N_
	Rather on these nodes.

*forbid* _GUESTS_ *on* *node* _SET_
	Never on these nodes.

*stick* _GUESTS_ *weight* _N_
	Rather where they are: another node must be better by this weight before they are moved for balance's sake.

# PRIORITY AND ORDER

*priority* _GUESTS_ _N_
	Guests with a higher number start first, and get the room when there is not enough for all. A node starts one guest for each of its
	processors at a time, two at least. No running guest is stopped for another. Without such a rule the number is 0; it may be negative. A guest
	that others wait for (see *order*) is as important as they are.

*order* _GUESTS_ *started*|*ready*|*stopped* *then* _GUESTS_
	The second ones start only while all of the first ones are in that state. *ready* is what a guest says of itself (see *READINESS* in
	*domus*(8)); a guest that is paused or is not to run is not waited for. They stop in
	the opposite order.

# WHEN SOMETHING FAILS

*restart* _GUESTS_ *at* *most* _N_ *in* _TIME_ *then* *relocate*|*hold*
	A guest that ends by itself, or does not start, is started again on its node. After _N_ times there it is started on another
	one, or waits for a person.

*failback* _GUESTS_ *after* _TIME_
	When the node that suits them best is there again for so long, they go back to it; so they do after a change of the rules, and when
	a guest is gone that prevented one of their wishes. Without such a rule they stay.

*failback* _GUESTS_ *after* _TIME_ *home*
	They go back to the node that they had to leave because it was drained, shut down or lost, once that node has taken guests again for so long.
	A guest that a person migrates, or stops and starts, has a new home. *home* is no reserved word.

*reserve* *capacity* *for* _N_ _PLACE_ *failure*
	Keeps so much room free that the guests of any _N_ places could run elsewhere. What would use that room is refused.

# HOW NODES ARE LOADED

*overcommit* _RESOURCE_ _N_*%* [*on* *node* _SET_]
	Guests may be promised so much of what the nodes have. _RESOURCE_ is *memory*, *cpu*, or a number that nodes have as a fact and
	guests need as one of the same name. Without such a rule it is 100%, and processors do not count at all.

*balance* *when* *spread* *>* _N_*%* *for* _TIME_*,* *at* *most* _N_ *moves* *at* *once*
	Guests are moved when the loads of two nodes differ by more than this for so long. Memory counts, processors where they are
	overcommitted, and each resource that guests need, among the nodes that have it.

*evacuate* *node* _SET_ *for* _TIME_
	A node that has been in this set for so long gives its guests away: the set will have a condition about something that is measured. While
	it is in the set it takes no new ones, but for those that could run nowhere else.

*migrate* *at* *most* _LIMIT_*,* ...
	Limits for live migrations: _N_ *at* *once* in the cluster, _N_ *per* *node*, counting those that leave it and those that come, and
	_N_ *MiB/s* for each of them. They hold for migrations that people ask for too: those wait for their turn. Where no rule says how many at
	once, those that people have not asked for are two.

# MAINTENANCE

*window* _NAME_ _DAYS_ _HH:MM_*-*_HH:MM_ *tz* _"ZONE"_
	A time that comes again each week. _DAYS_ are one or more of *mondays*, *tuesdays* and so on, *weekdays*, *weekends*, *daily*. A
	window that ends no later than it begins ends on the next day. It is open while the clocks of the zone show a time in it; so one
	that lies in the hour that summer time skips is not open on that day.

*zone* _"NAME"_ _"TZ"_
	What the name of a time zone means, as a POSIX TZ text. *domus policy* adds these lines by itself, from the files of the
	node where it is called, so that all nodes agree.

*drain* *node* _SET_ *during* _WINDOW_
	These nodes give their guests away when the window opens, and take guests again when it has closed.

*shutdown* *node* _SET_ *migrate*|*stop*|*wait*
	What becomes of guests when a person or the system shuts their node down: they move first, and the node waits for it; or they are
	asked to stop, and are started elsewhere; or they are asked to stop, and wait for the node. Without such a rule they move. See *node
	shutdown* in *domus*(8).

*shutdown* *node* _SET_ *stop*|*wait* *saved*
	The same, but the guests are saved, and go on from their memory (*domus-backup*(7)). A guest that cannot be saved is asked to stop. *saved* is no reserved word.

# WHEN RULES DISAGREE

*domus policy check* finds what contradicts, or cannot be kept by the nodes and guests that there are now, and names both lines: guests
that have to be apart but have fewer places or are to be together, guests that are forbidden everywhere, two priorities for one guest, an
order that goes round in a circle, a drain that leaves less than is reserved. Such a policy is refused. It also warns of names and
facts that no guest or node has.

Guests and nodes come and go, so rules may come to disagree later. Of two rules of one kind that say different things of a guest or a node,
the one that stands first holds. Weights are added up.

# LIMITS

A text has at most 1 MiB and 10,000 statements, a set 10,000 names and comparisons, those of its groups included. Brackets stand in one another 16
deep, groups 8. A cluster's own policy has to fit into one entry of its ledger: 24 KiB. A longer text can be checked and planned only with *--from*.

# SEE ALSO

*domus*(8)

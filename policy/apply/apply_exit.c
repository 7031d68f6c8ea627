/* SPDX-License-Identifier: Apache-2.0
 * Nodes that are to be voters no more, and those that are silent.
 *
 * Whoever is going takes nothing any more from this very command on, and has been seen to own
 * nothing; so the leader may change the voters' record at any later moment, and its successor too. */
#include "apply_priv.h"

#include "policy/sites.h"

#include <string.h>

static void add_guests(const struct model *m, const struct node *n, struct name_list *names)
{
	struct map_iter it = { 0 };
	const struct guest *g;

	while ((g = map_next(m->guests, &it)))
		if (guest_is_tied_to(g, n->id))
			names_add(names, SAY("guest ", g->name));
}

/* Those for its guests are named by these. A volume's may be for a guest that has ended here since. */
static void add_operations(const struct model *m, const struct node *n, struct name_list *names)
{
	struct map_iter it = { 0 };
	const struct operation *op;

	while ((op = map_next(m->operations, &it))) {
		const struct guest *g = model_guest(m, op->guest);

		if (op->node != n->id || (g && guest_is_tied_to(g, n->id)))
			continue;
		names_add(names, SAY(op_kind_text(op->kind), " of ",
				     op->volume[0] ? op->volume : model_node_name(m, op->victim)));
	}
}

static void add_lock(const struct model *m, const struct node *n, struct name_list *names)
{
	const struct pool *p = pool_locked_by(m, n);

	if (p)
		names_add(names, SAY("the lock of pool ", p->name));
}

/* What the node owns or works at, in words. Empty: nothing holds it. */
static struct line holds(const struct model *m, const struct node *n)
{
	struct name_list names = { 0 };

	add_guests(m, n, &names);
	add_operations(m, n, &names);
	add_lock(m, n, &names);
	return names_line(&names);
}

/* The node's disk is likely to be wiped afterwards. */
static int check_volumes(const struct model *m, const struct node *n, const struct command *c,
			 struct err *ret_err)
{
	struct map_iter it = { 0 };
	struct name_list names = { 0 };
	const struct volume *v;

	while (m->level >= 9 && !c->force && (v = map_next(m->volumes, &it)))
		if (sites_only_on(m, v, n->id))
			names_add(&names, SAY(v->pool, "/", v->name));
	if (!names.n)
		return 0;
	return err_set(ret_err, -EBUSY, "%s has the only copy of %s; %s, or give it up with --force", n->name,
		       names_line(&names).text,
		       node_online(n) ? "move it with `domus node drain --with-disks` or `domus volume clone`"
				      : "bring the node back and move it");
}

static bool stays(const struct node *n, const struct node *leaver)
{
	return n != leaver && !n->leaving && !n->going;
}

/*
 * The voters that would be left must be able to go on: a majority of them is here, and one of them
 * can have guests. Silent ones and those who go too do not count.
 */
static int check_rest(const struct model *m, const struct node *leaver, struct err *ret_err)
{
	size_t voters = 0, here = 0, able = 0;
	struct map_iter it = { 0 };
	const struct node *n;

	while ((n = map_next(m->nodes, &it))) {
		if (!stays(n, leaver))
			continue;
		voters++;
		here += node_online(n);
		able += !n->arbiter;
	}
	if (!able)
		return err_set(ret_err, -EINVAL,
			       "%s stays: it is the last node that can have guests; to end the "
			       "cluster, stop its agent and remove its state folder",
			       leaver->name);
	if (here * 2 <= voters)
		return err_set(ret_err, -EINVAL,
			       "%s stays: of the %zu voters that would be left %zu are here, which "
			       "is no majority: bring others back, or remove them, first",
			       leaver->name, voters, here);
	return 0;
}

static int check_free(const struct model *m, const struct node *n, const char *hint,
		      struct err *ret_err)
{
	struct line held = holds(m, n);

	if (held.text[0])
		return err_set(ret_err, -EBUSY, "%s stays: it has %s: %s", n->name,
			       held.text, hint);
	if (n->fence_wanted || n->fence_operation)
		return err_set(ret_err, -EBUSY, "%s stays: it is being fenced", n->name);
	return 0;
}

static struct node *find_voter(const struct model *m, uint32_t id, struct err *ret_err)
{
	struct node *n = apply_find_node(m, id, ret_err);

	if (!n || !n->leaving)
		return n;
	err_set(ret_err, -EALREADY, "%s is no voter any more", n->name);
	return NULL;
}

static int check_leave(const struct model *m, const struct node *n, struct err *ret_err)
{
	struct line hint = line_join((const char *const[]){ "say first: domus node drain ", n->name,
							    NULL });
	int rc;

	if (!node_online(n))
		return err_set(ret_err, -EINVAL,
			       "%s is %s: only a node that is here leaves; of one that is gone for "
			       "good say: domus node remove %s",
			       n->name, node_state_text(n->state), n->name);
	rc = check_free(m, n, hint.text, ret_err);
	return rc < 0 ? rc : check_rest(m, n, ret_err);
}

static void goes(struct model *m, struct node *n, enum going how, const struct command *c,
		 struct notice what)
{
	n->going = how;
	STRCPY(n->successor, c->name);
	node_note(m, n, apply_wanted(m, c, what));
}

int apply_node_leave(struct model *m, const struct command *c, struct err *ret_err)
{
	struct node *n = find_voter(m, c->node, ret_err);
	int rc;

	if (!n)
		return ret_err->code;
	if (n->going)
		return 0;
	rc = check_leave(m, n, ret_err) ?: check_volumes(m, n, c, ret_err);
	if (rc < 0)
		return rc;
	goes(m, n, GOING_LEAVES, c, NOTICE(NODE_LEAVE_REQUESTED));
	return 0;
}

/*
 * Its last life is over for certain, or could do no harm: what it owns needs a proof before it is
 * free, and only then is there nothing that holds it.
 */
static int check_remove(const struct model *m, const struct node *n, struct err *ret_err)
{
	struct line hint;
	int rc;

	if (node_online(n))
		return err_set(ret_err, -EINVAL,
			       "%s is here: say on it, or for it: domus cluster leave %s", n->name,
			       n->name);
	hint = line_join((const char *const[]){
		"it must be proven off first, by its fence device, or: domus node confirm-off ",
		n->name, NULL });
	rc = check_free(m, n, hint.text, ret_err);
	return rc < 0 ? rc : check_rest(m, n, ret_err);
}

static int check_successor(const struct model *m, const struct node *old, const char *name,
			   struct err *ret_err)
{
	const struct node *n = model_node_named(m, name);

	if (!name_is_fine(name))
		return err_set(ret_err, -EINVAL, "'%s' is no name of a node", name);
	if (n == old)
		return err_set(ret_err, -EINVAL,
			       "%s cannot take its own place: with a new disk it says: domus "
			       "cluster join",
			       old->name);
	if (n && (n->leaving || n->going))
		return err_set(ret_err, -EINVAL, "%s leaves the cluster itself", n->name);
	return 0;
}

/* Asked anew, with another successor or none: that counts from now on. */
int apply_node_remove(struct model *m, const struct command *c, struct err *ret_err)
{
	struct node *n = find_voter(m, c->node, ret_err);
	int rc;

	if (!n)
		return ret_err->code;
	rc = c->name[0] ? check_successor(m, n, c->name, ret_err) : 0;
	if (rc == 0 && !n->going)
		rc = check_remove(m, n, ret_err) ?: check_volumes(m, n, c, ret_err);
	if (rc < 0)
		return rc;
	if (n->going == GOING_LEAVES ||
	    (n->going && !strncmp(n->successor, c->name, sizeof(n->successor))))
		return 0;
	if (c->name[0])
		goes(m, n, GOING_REPLACED, c, NOTICE(NODE_REPLACE_REQUESTED, c->name));
	else
		goes(m, n, GOING_REMOVED, c, NOTICE(NODE_REMOVE_REQUESTED));
	return 0;
}

static int heard_again(struct model *m, struct node *n, struct err *ret_err)
{
	if (!n->silent)
		return 0;
	/* What is ordered is carried out, and its proof counts: nothing is given back meanwhile. */
	if (n->fence_operation)
		return err_set(ret_err, -EBUSY, "node %s is being fenced", n->name);
	node_heard(m, n);
	fence_give_back(m);
	return 0;
}

int apply_node_silent(struct model *m, const struct command *c, struct err *ret_err)
{
	struct node *n = apply_find_node(m, c->node, ret_err);

	if (!n)
		return -ENOENT;
	if (!id_equal(&n->incarnation, &c->incarnation))
		return err_set(ret_err, -ESTALE, "node %s is in another life", n->name);
	if (c->ok)
		return heard_again(m, n, ret_err);
	if (!node_online(n))
		return err_set(ret_err, -ESTALE, "node %s is %s", n->name,
			       node_state_text(n->state));
	node_silent(m, n);
	return 0;
}

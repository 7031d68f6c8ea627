domus-alerts(7)

# NAME

domus-alerts - how Domus tells people of trouble

# RECIPIENTS

```
domus alert set admins mail to=admins@example.org
domus alert set chat webhook url=@/root/chat.url
domus alert set pager /usr/local/sbin/page key=@/root/pager.key
domus alert test        # on each node: any of them may have to send
```

Only root sets and removes recipients; there may be 8. _KEY_=@_FILE_ takes the first line of a file. The values are kept in the cluster's state. They reach the program on its standard input, and only *ledger export* shows them again.

*mail* *to=*_ADDRESSES_ [*from=*_ADDRESS_] [*sendmail=*_PATH_]
	Hands a mail to _/usr/sbin/sendmail_, which postfix or msmtp-mta provide.

*webhook* *url=*_URL_ [*token=*_TOKEN_] [*proxy=*_URL_]
	Posts a JSON object with curl: {cluster, id, kind, sender, subject, text, time_us}. The token is sent as a bearer token. Only a status from 200 to 299 is a success. For Discord, add _/slack_ to the end of the URL.

_PROGRAM_
	An absolute path. The program runs as root, without a shell, with three arguments: kind, subject and text. Its standard input has the same object, with the parameters in _params_. Exit status 0 is a success.
	Domus refuses a file that others than root can write; keep it in a folder of root's too.

Each call has 30 s. Then the program is killed with its process group.

# KINDS

```
node-lost       it left the ring, or its agent is away for 30 s;
                it names the node's guests; not after an orderly shutdown
node-off        a device, a person, the guard or a reboot proves its end
node-back       after node-lost
guests-back     all guests of a lost node run again
fencing-failed  once for each node that tries, and each cause
fence-device    it is silent or unfit, or unfencing failed
unguarded       the guard is on, but the node is not armed
guest-down      it should run, and has not for 60 s
guest-not-ready it has guest_agent, and has not been ready for 5 min
guest-up        after guest-down or guest-not-ready
guest-given-up  it is held until a person acts
guest-crashed   its process died, its kernel panicked, or it hung
guest-hung      its agent is silent, and on_silence is report
guest-io-error  its disk has stopped it
pool-full       it is nearly full, and again when it is full
backup-failed
backup-overdue  a scheduled backup is 12 hours late
backup-damaged  a verification in a repository has found damage
copy-stale      a replicated volume has one good copy left
update-stopped  domus cluster update has met trouble
cpu-flags       a guest was started without some of its CPU flags
cut-off         the sender has had no majority for 10 s,
                or for 60 s since its agent started
frozen          the sender's guests stand still
left-out        how many alerts were not sent, and the last of them
test
```

# DELIVERY

An alert waits in the ledger until one node has sent it, so it survives the loss of that node. If the node is lost just after the call, the alert comes twice, with the same _id_.

After a failed call the next node tries, with pauses that grow from 1 s to 5 min; *status* has an alarm meanwhile. After 20 tries the alert is left out.

*cut-off* and *frozen* cannot pass through the ledger. Each node sends its own, and forgets them when its agent ends. A cluster that is wholly down sends nothing: watch it from outside with *domus status --exit-code*.

# FLOODS

A recipient gets at most 10 alerts of each kind in 10 minutes, and at most 128 wait for it. When that time is over and none waits, *left-out* tells how many more there were.

# SEE ALSO

*domus*(8), *domus-fencing*(7), *domus-guard*(7)

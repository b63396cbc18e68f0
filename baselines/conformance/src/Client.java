import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Watcher.Event.KeeperState;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.admin.ZooKeeperAdmin;

/**
 * Runs sessions of ZooKeeper's own client. The argument is the connect string.
 *
 * <p>Each input line is "ID SESSION OPERATION ARGUMENT". It runs in its own thread, without retries, and is answered
 * with "reply ID OUTCOME". State changes are printed as "state SESSION STATE".
 */
public class Client {
    private static final int SESSION_TIMEOUT_MS = 10_000;
    private static final Map<String, ZooKeeperAdmin> sessions = new ConcurrentHashMap<>();

    public static void main(String[] args) throws Exception {
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in));
        for (String line; (line = input.readLine()) != null; ) {
            String[] words = line.split(" ");
            new Thread(() -> System.out.println("reply " + words[0] + " " + run(args[0], words))).start();
        }
        System.exit(0);
    }

    private static String run(String servers, String[] words) {
        ZooKeeperAdmin session = sessions.get(words[1]);
        String argument = words[3];
        byte[] data = {'1'};
        try {
            switch (words[2]) {
                case "connect" -> connect(servers, words[1], argument);
                case "create" -> session.create(argument, data, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
                case "ephemeral" -> session.create(argument, data, Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
                case "set" -> session.setData(argument, data, -1);
                case "get" -> session.getData(argument, false, null);
                case "add" -> session.reconfigure(argument, null, null, -1, null);
                case "remove" -> session.reconfigure(null, argument, null, -1, null);
                default -> throw new IllegalArgumentException(words[2]);
            }
            return "ok";
        } catch (KeeperException error) {
            return error.getClass().getSimpleName().replace("Exception", "");
        } catch (Exception error) {
            return error.toString();
        }
    }

    /** The client picks a server at random, so sessions are opened until one is at the given port. */
    private static void connect(String servers, String name, String port) throws Exception {
        while (true) {
            CountDownLatch connected = new CountDownLatch(1);
            ZooKeeperAdmin session = new ZooKeeperAdmin(servers, SESSION_TIMEOUT_MS, event -> {
                if (event.getState() == KeeperState.SyncConnected) {
                    connected.countDown();
                }
            });
            connected.await();
            if (session.toString().matches(".*remoteserver:\\S*:" + port + " .*")) {
                session.register(event -> System.out.println("state " + name + " " + event.getState()));
                sessions.put(name, session);
                return;
            }
            session.close();
        }
    }
}

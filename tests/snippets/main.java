// Calls an answer in Java. `Client` in run.py describes the protocol.
class Main {
  static final int lease = Integer.parseInt(System.getenv("LEASE"));
  static final java.util.Scanner input = new java.util.Scanner(System.in);

  static String work(String body) {
    System.out.println("working");
    var line = input.nextLine();
    if (line.equals("fail")) throw new RuntimeException("the work failed");
    return body + line;
  }

  public static void main(String[] arguments) {
    try {
      CALL;
      System.out.println("done");
    } catch (Exception error) {
      System.out.println(error);
    }
    input.nextLine();
  }
}
